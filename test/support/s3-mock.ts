/** An S3 server in memory, for one bucket. Its quirks imitate what other servers are reported to do. */
import { createHash } from 'node:crypto';
import type { RequestListener } from 'node:http';
import { buffer } from 'node:stream/consumers';

export interface Quirks {
  /** `bare` accepts an ETag in `If-Match` only without quotes, as Ceph does. */
  readonly ifMatch?: 'bare' | 'always' | 'never' | 'bare is ignored';
  readonly listsNothing?: boolean;
  /** Returns a status and an error's XML fields to fail the request with. */
  readonly faultOf?: (method: string, key: string) => readonly [number, string] | undefined;
}

export function s3Mock(
  quirks: Quirks = {},
  objects = new Map<string, Uint8Array>(),
): RequestListener {
  const etagOf = (bytes: Uint8Array) => `"${createHash('md5').update(bytes).digest('hex')}"`;
  const holds = (ifMatch: string, found: Uint8Array | undefined): boolean => {
    if (quirks.ifMatch === 'always') return true;
    if (quirks.ifMatch === 'bare is ignored') return !ifMatch.startsWith('"');
    if (found === undefined || quirks.ifMatch === 'never') return false;
    return etagOf(found) === (quirks.ifMatch === 'bare' ? `"${ifMatch}"` : ifMatch);
  };
  return (request, response) =>
    void buffer(request).then((body) => {
      const { method = '', headers } = request;
      const { pathname, searchParams } = new URL(request.url!, 'http://mock');
      const key = decodeURIComponent(pathname.split('/').slice(2).join('/'));
      const found = objects.get(key);
      const fail = (status: number, xml: string) =>
        response.writeHead(status, { 'retry-after': '0' }).end(`<Error>${xml}</Error>`);
      const fault = quirks.faultOf?.(method, key);
      if (fault !== undefined) return fail(...fault);
      if (key === '') {
        const [prefix, after] = [
          searchParams.get('prefix')!,
          searchParams.get('start-after') ?? '',
        ];
        const keys = [...objects.keys()].filter(
          (one) => one.startsWith(prefix) && one > after && !quirks.listsNothing,
        );
        const xml = keys.toSorted().map((one) => `<Contents><Key>${one}</Key></Contents>`);
        return response.end(`<IsTruncated>false</IsTruncated>${xml.join('')}</ListBucketResult>`);
      }
      if (method === 'DELETE') return response.writeHead(objects.delete(key) ? 204 : 200).end();
      if (method === 'PUT') {
        const ifMatch = headers['if-match'];
        if ((headers['if-none-match'] && found) || (ifMatch && !holds(ifMatch, found)))
          return fail(412, '<Code>PreconditionFailed</Code>');
        objects.set(key, body);
        return response.writeHead(200, { etag: etagOf(body) }).end();
      }
      if (found === undefined) return fail(404, '<Code>NoSuchKey</Code>');
      const [first = 0, last = Infinity] =
        headers.range?.slice('bytes='.length).split('-').map(Number) ?? [];
      return response
        .writeHead(headers.range ? 206 : 200, { etag: etagOf(found) })
        .end(found.subarray(first, last + 1));
    });
}
