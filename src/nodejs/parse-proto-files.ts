/** Turns the text of `.proto` files into the tables with which values are decoded. */
import protobuf from 'protobufjs';
import type {
  MessageNode,
  ProtobufField,
  ProtobufSchema,
} from '../schema/registry-schema-types.ts';
import { BUILT_IN_PROTOS } from './built-in-protos.ts';

const OPTIONS = { keepCase: true };

type Files = ReadonlyMap<string, string>;

/**
 * Parses the `.proto` source in `text`. `references` maps the name of each direct or indirect
 * import to its source. Throws an Error if the schema is invalid.
 */
export function protobufSchema(text: string, references: Files): ProtobufSchema {
  const root = parseAll(text, references);
  const tables: Tables = { fields: {}, enums: {} };
  describe(root, tables);
  return { type: 'PROTOBUF', messages: topMessages(text, references, new Set()), ...tables };
}

function parseAll(text: string, references: Files): protobuf.Root {
  const root = new protobuf.Root();
  const imported = new Set<string>();
  const parse = (file: string): void => {
    const { imports = [], weakImports = [] } = protobuf.parse(
      prepareProto(file).text,
      root,
      OPTIONS,
    );
    for (const name of [...imports, ...weakImports]) imported.add(name);
  };
  for (const file of [...references.values(), text]) parse(file);
  // Parsing a built-in file can add more imports to `imported`, and this loop visits those too.
  for (const name of imported) {
    if (references.has(name)) continue;
    const builtIn = BUILT_IN_PROTOS.get(name);
    if (builtIn !== undefined) parse(builtIn);
    else root.addJSON(protobuf.common.get(name)?.nested ?? {});
  }
  qualifyTypes(root);
  try {
    root.resolveAll();
  } catch {
    // `resolveAll` throws if a field has an unknown type. Ignore the error, because the other
    // fields are still usable. They only need their Protobuf edition settings ("features"), which
    // `resolveAll` applies before it throws.
  }
  return root;
}

/**
 * Gives each field the full name of its type. protobufjs would also search inside nested and
 * neighboring messages, and try the root before the enclosing message.
 */
function qualifyTypes(parent: protobuf.NamespaceBase): void {
  const fields = parent instanceof protobuf.Type ? parent.fieldsArray : [];
  for (const one of [...fields, ...parent.nestedArray]) {
    if (one instanceof protobuf.Namespace) qualifyTypes(one);
    if (!(one instanceof protobuf.Field) || Object.hasOwn(protobuf.types.basic, one.type)) continue;
    // An extension's names belong to the scope that declares it, not to the message that it extends.
    one.type = findType((one.declaringField ?? one).parent, one.type) ?? one.type;
  }
}

/** As in protoc, the innermost scope that has the name's first part decides. */
function findType(innermost: protobuf.NamespaceBase | null, name: string): string | undefined {
  if (name.startsWith('.')) return name;
  const [first = '', ...rest] = name.split('.');
  for (let scope = innermost; scope !== null; scope = scope.parent) {
    const found = scope.nested?.[first];
    const isMatch =
      rest.length > 0
        ? found instanceof protobuf.Namespace
        : found instanceof protobuf.Type || found instanceof protobuf.Enum;
    if (isMatch) return [found!.fullName, ...rest].join('.');
  }
  return undefined;
}

/**
 * Returns the file's top-level message types. Confluent's wire format selects a type by its index
 * in this list. If the file only re-exports another file with `import public`, the types of that
 * other file are returned.
 */
function topMessages(source: string, references: Files, visited: Set<string>): MessageNode[] {
  const { text, publicImports } = prepareProto(source);
  // Parse this file into a new, empty root. Other files can declare messages in the same package,
  // and those messages must not appear in this file's list.
  const own = protobuf.parse(text, new protobuf.Root(), OPTIONS);
  const messages = messageNodesIn(
    own.package === undefined ? own.root : own.root.define(own.package),
  );
  const [name] = publicImports;
  if (messages.length > 0 || name === undefined || visited.has(name)) return messages;
  const exported = references.get(name) ?? BUILT_IN_PROTOS.get(name) ?? '';
  return topMessages(exported, references, visited.add(name));
}

function messageNodesIn(parent: protobuf.NamespaceBase): MessageNode[] {
  return parent.nestedArray
    .filter((one) => one instanceof protobuf.Type)
    .map((one) => ({
      name: one.fullName,
      messages: messageNodesIn(one),
      ...(isMapEntry(one) && { isMapEntry: true }),
    }));
}

function isMapEntry(type: protobuf.Type): boolean {
  return type.options?.['map_entry'] === true;
}

interface Tables {
  readonly fields: Record<string, Record<number, ProtobufField>>;
  readonly enums: Record<string, Record<number, string>>;
}

function describe(parent: protobuf.NamespaceBase, tables: Tables): void {
  for (const one of parent.nestedArray) {
    if (one instanceof protobuf.Enum) tables.enums[one.fullName] = { ...one.valuesById };
    if (one instanceof protobuf.Type) {
      const fields = one.fieldsArray.map((field) => [field.id, fieldOf(field)] as const);
      tables.fields[one.fullName] = Object.fromEntries(fields);
    }
    if (one instanceof protobuf.Namespace) describe(one, tables);
  }
}

function fieldOf(field: protobuf.Field): ProtobufField {
  // The JSON mapping writes an extension as its full name in brackets.
  const name = field.declaringField === null ? field.name : `[${field.name.replace(/^\./, '')}]`;
  const type = typeOf(field);
  if (field instanceof protobuf.MapField) return { name, ...type, keyType: field.keyType };
  const message = field.resolvedType instanceof protobuf.Type ? field.resolvedType : undefined;
  if (field.repeated) {
    const { 1: key, 2: value } =
      message !== undefined && isMapEntry(message) ? message.fieldsById : {};
    if (key === undefined || value === undefined) return { name, ...type, isRepeated: true };
    return { name, ...typeOf(value), keyType: typeOf(key).type };
  }
  if (field.partOf !== null) return { name, ...type, oneof: field.partOf.name };
  const isImplicit = !field.hasPresence && message === undefined && type.isUnresolved !== true;
  return { name, ...type, ...(isImplicit && { isImplicit }) };
}

function typeOf(field: protobuf.Field): Pick<ProtobufField, 'type' | 'isUnresolved'> {
  if (Object.hasOwn(protobuf.types.basic, field.type)) return { type: field.type };
  try {
    return { type: field.resolve().resolvedType!.fullName };
  } catch {
    return { type: 'bytes', isUnresolved: true };
  }
}

// Prepares the text of a `.proto` file for the parser of protobufjs.

/** A string, a comment, a word, or any other character. */
const TOKEN = /"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?|\/\/.*|\/\*[^]*?(?:\*\/|$)|\w+|[^]/g;

interface ProtoText {
  readonly text: string;
  /**
   * The files that are imported with `import public`. They are collected here because the
   * protobufjs parser does not report which imports are public.
   */
  readonly publicImports: readonly string[];
}

/**
 * Removes the content between the braces of custom options. That content may use all of Protobuf's
 * text format, which protobufjs supports only partly, and it never affects how a value is encoded.
 */
function prepareProto(source: string): ProtoText {
  const publicImports: string[] = [];
  let text = '';
  let [beforeLast, last] = ['', ''];
  let optionDepth = 0;
  for (const [token] of source.matchAll(TOKEN)) {
    if (optionDepth > 0) {
      if (token === '{') optionDepth += 1;
      if (token === '}') optionDepth -= 1;
      // Line breaks stay, so that the parser's errors name the right line.
      if (optionDepth === 0 || token === '\n') text += token;
      continue;
    }
    text += token;
    if (/^(?:\s|\/[/*])/.test(token)) continue;
    if (token === '{' && last === '=' && beforeLast !== 'features') optionDepth = 1;
    if (beforeLast === 'import' && last === 'public') publicImports.push(token.slice(1, -1));
    [beforeLast, last] = [last, token];
  }
  return { text, publicImports };
}
