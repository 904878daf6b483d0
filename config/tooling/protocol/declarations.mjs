// Generates the TypeScript declarations for the generated protobuf code. protobufjs-cli would use
// jsdoc for this, which takes ten seconds. Generating them from the parsed .proto file is almost
// instant, and produces a tenth of the lines.
import protobuf from 'protobufjs';

const SCALARS = { string: 'string', bytes: 'Uint8Array', bool: 'boolean' };

/** Returns the text of one declaration file with all messages and enums in `root`. */
export function declarationsOf(root) {
  return `import type { Reader, Writer } from '../protobuf-runtime.js';\n\n${bodyOf(root, 'export ').join('\n')}\n`;
}

function bodyOf(namespace, head) {
  return namespace.nestedArray.flatMap((nested) => {
    if (nested instanceof protobuf.Enum) return enumOf(nested);
    if (nested instanceof protobuf.Type) return messageOf(nested);
    return [`${head}namespace ${nested.name} {`, ...indented(bodyOf(nested, '')), '}'];
  });
}

function enumOf({ name, values }) {
  const lines = Object.entries(values).map(([key, value]) => `${key} = ${value},`);
  return [`enum ${name} {`, ...indented(lines), '}'];
}

function messageOf(type) {
  const { name, fieldsArray } = type;
  const choices = type.oneofsArray.filter((oneof) => !oneof.isProto3Optional);
  const given = fieldsArray.map((field) => `${field.name}?: ${typeOf(field)} | null;`);
  // Declare each oneof as a discriminated union, so that a switch on the oneof's name tells
  // TypeScript which field is set.
  const chosen = choices.map(({ name: choice, fieldsArray: fields }) => {
    const none = `{ ${choice}?: undefined }`;
    const each = fields.map(
      (field) => `{ ${choice}: '${field.name}'; ${field.name}: ${typeOf(field)} }`,
    );
    return ` & (${[none, ...each].join(' | ')})`;
  });
  return [
    `class ${name} {`,
    ...indented([
      `constructor(properties?: ${name}.$Properties);`,
      ...fieldsArray.map(readField),
      ...choices.map(nameOfChoice),
      `static encode(message: ${name}.$Properties, writer?: Writer): Writer;`,
      `static decode(reader: Reader | Uint8Array, length?: number): ${name}${chosen.join('')};`,
    ]),
    '}',
    `namespace ${name} {`,
    // $Properties is the type of the object that callers pass to `encode`.
    ...indented(['interface $Properties {', ...indented(given), '}']),
    '}',
  ];
}

function nameOfChoice({ name, fieldsArray }) {
  return `${name}?: ${fieldsArray.map((field) => `'${field.name}'`).join(' | ')};`;
}

/**
 * Declares a field of a decoded message. A field that was missing on the wire has its default
 * value, unless it is a nested message, is optional or belongs to a oneof.
 */
function readField(field) {
  const isAlwaysThere = field.repeated || field.map || !(field.partOf || isMessage(field));
  return isAlwaysThere
    ? `${field.name}: ${typeOf(field)};`
    : `${field.name}?: ${typeOf(field)} | null;`;
}

function isMessage({ resolvedType }) {
  return resolvedType instanceof protobuf.Type;
}

function typeOf(field) {
  const { resolvedType, type } = field;
  const path = resolvedType?.fullName.slice(1).split('.');
  if (isMessage(field)) path.push('$Properties');
  const one = path?.join('.') ?? SCALARS[type] ?? 'number';
  if (field.map) return `{ [key: string]: ${one} }`;
  return field.repeated ? `${one}[]` : one;
}

function indented(lines) {
  return lines.map((line) => `  ${line}`);
}
