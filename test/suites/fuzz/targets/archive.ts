/**
 * Fuzzes the parsers for the archive files that a broker or a restore reads from a bucket. Each
 * fuzzed input is given a valid checksum, so that it gets past the checksum check and reaches the
 * parser.
 */
import { decodeCatalog, encodeCatalog } from '../../../../src/features/archive/format/catalog.ts';
import { NewerFormat } from '../../../../src/features/archive/format/metadata-file-format.ts';
import {
  decodeHead,
  decodePage,
  EMPTY_HEAD,
  encodeHead,
  encodePage,
  pageRefOf,
} from '../../../../src/features/archive/format/partition-manifest.ts';
import {
  decodeBlock,
  decodeIndex,
  ObjectBuilder,
} from '../../../../src/features/archive/format/object-format.ts';
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import { crc32c } from '../../../../src/base/crc32c.ts';
import { MetadataImage } from '../../../../src/metadata/metadata-image.ts';
import { MetadataTooNew } from '../../../../src/metadata/records.ts';
import { errorCodeOf, parseListPage } from '../../../../src/nodejs/object-stores/s3-xml.ts';
import { joinBatches } from '../../../../src/record/joined-batches.ts';
import {
  decodeCheckedText,
  encodeCheckedText,
} from '../../../../src/storage/disk/checksummed-text-file.ts';
import { loggedBatch } from '../../../support/producer-batches.ts';
import { requireSame } from '../oracle.ts';
import { seedOf } from '../seed.ts';
import { accepted, type Target } from '../target.ts';

const NAME = '3-AAAAAAAAAAAAAAAAAAAABA';
const REFUSALS = [MalformedBytes, NewerFormat, MetadataTooNew];

const textSeed = (text: string) => seedOf(new TextEncoder().encode(text));
const documentSeed = (bytes: Uint8Array) => textSeed(decodeCheckedText(bytes)!.join('\n'));
const withChecksum = (input: Uint8Array) => encodeCheckedText([new TextDecoder().decode(input)]);

const builder = new ObjectBuilder(150);
for (const offset of [4, 5, 9]) builder.add(loggedBatch({ offset, sequence: offset }));
const { ref, chunks } = builder.finish(NAME);

const archiveHead: Target = {
  name: 'archive-head',
  what: 'decodeHead and decodePage, with a round trip',
  refusals: REFUSALS,
  weight: 10,
  seeds: () => [
    documentSeed(encodeHead({ ...EMPTY_HEAD, version: 3, end: 12, entries: [ref] })),
    documentSeed(encodeHead({ ...EMPTY_HEAD, end: 12, entries: [pageRefOf(NAME, [ref])] })),
    documentSeed(encodePage([ref])),
  ],
  run: (input) => {
    const bytes = withChecksum(input);
    if (input['flotilla-archive-'.length] === 0x70)
      return accepted(`page ${decodePage(bytes).length}`);
    const head = decodeHead(bytes);
    requireSame(head, decodeHead(encodeHead(head)), 'a head');
    return accepted(`head ${head.entries.length}`);
  },
};

const archiveObject: Target = {
  name: 'archive-object',
  what: 'decodeIndex and decodeBlock',
  refusals: REFUSALS,
  weight: 10,
  seeds: () => [seedOf(joinBatches(chunks))],
  run: (input) => {
    const index = input.subarray(ref.bytes);
    const batches = decodeIndex({ ...ref, indexCrc: crc32c(index) }, index).flatMap((block) => {
      const bytes = input.subarray(block.position, block.position + block.bytes);
      return decodeBlock({ ...block, crc: crc32c(bytes) }, bytes);
    });
    return accepted(`${batches.length} batches`);
  },
};

const archiveCatalog: Target = {
  name: 'archive-catalog',
  what: 'decodeCatalog',
  refusals: REFUSALS,
  weight: 10,
  seeds: () => {
    const offsets = [{ topicId: 't', partition: 1, offset: 7, metadata: '' }];
    const groups = [{ groupId: 'g', isShareGroup: false, offsets }];
    const ends = [{ topicId: 't', offsets: [3, null] }];
    return [documentSeed(encodeCatalog({ image: new MetadataImage(), groups, ends }))];
  },
  run: (input) => accepted(`${decodeCatalog(withChecksum(input)).groups.length} groups`),
};

const s3List: Target = {
  name: 's3-list',
  what: 'parseListPage and errorCodeOf',
  refusals: [MalformedBytes],
  weight: 10,
  seeds: () => [
    textSeed(
      '<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>a&#43;&#x3D;</NextContinuationToken><Contents><Key>a/b&amp;c</Key></Contents></ListBucketResult>',
    ),
  ],
  run: (input) => {
    const xml = new TextDecoder().decode(input);
    return accepted(`${errorCodeOf(xml) === undefined} ${parseListPage(xml).keys.length}`);
  },
};

export const ARCHIVE_TARGETS: readonly Target[] = [
  archiveHead,
  archiveObject,
  archiveCatalog,
  s3List,
];
