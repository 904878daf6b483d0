// Converts the messages of a .proto file into a table for the codec in
// src/protocol/minimal-protobuf, which the browser builds use. A table is a tenth of the size of
// the generated code, but decoding with it is slower.
import protobuf from 'protobufjs';

export function compactTableOf(root) {
  const messages = [];
  collect(root, messages);
  const names = messages[0].parent.fullName.split('.').filter(Boolean);
  const lines = messages.map(
    (message) => [message.name, ...message.fieldsArray.map(fieldOf)].join(' '),
  );
  const nested = names.slice(1).reduceRight((inner, key) => `{ ${key}: ${inner} }`, 'messages');
  return `import { messagesOf } from '../minimal-protobuf/table-codec.ts';

const messages = messagesOf(\`
${lines.join('\n')}
\`);

export const ${names[0]} = ${nested};
`;
}

function collect(namespace, messages) {
  for (const nested of namespace.nestedArray) {
    if (nested instanceof protobuf.Type) messages.push(nested);
    if (nested instanceof protobuf.Namespace) collect(nested, messages);
  }
}

/**
 * Formats a field as `name=number:type`. The type may have a prefix: `*` for a repeated field, `?`
 * for an optional field, `{` for a map with string keys, or the name of the field's oneof followed
 * by `/`. The number is omitted if it equals the field's 1-based position, and the type if it
 * is the codec's default, because the table then compresses better.
 */
function fieldOf(field, index) {
  const { name, id, resolvedType, type } = field;
  const isEnum = resolvedType instanceof protobuf.Enum;
  const base = isEnum ? 'int32' : (resolvedType?.name ?? type);
  const isOptional = field.options?.proto3_optional === true;
  let mark = '';
  if (field.map) mark = '{';
  else if (field.repeated) mark = '*';
  else if (isOptional) mark = '?';
  else if (field.partOf) mark = `${field.partOf.name}/`;
  const isUsual = mark.endsWith('/')
    ? base === `${name} ${field.partOf.name}`.replace(/(?:^| )(.)/g, (_, first) => first.toUpperCase())
    : base === 'string';
  const suffix = mark + (isUsual ? '' : base);
  return `${name}${id === index + 1 ? '' : `=${id}`}${suffix && `:${suffix}`}`;
}
