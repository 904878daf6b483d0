/**
 * Derives JSON schemas from the types in body-types.ts, with the TypeScript compiler. A type with a
 * name becomes a component, and doc comments become descriptions.
 */
import { fileURLToPath } from 'node:url';
import {
  API,
  SymbolFlags,
  TypeFlags,
  type Checker,
  type Symbol as TypeSymbol,
  type Type,
  type TypeReference,
} from 'typescript/sync';
import type { BodyTypes } from './body-types.ts';

export type Schema = Readonly<Record<string, unknown>>;

const PROJECT = fileURLToPath(new URL('tsconfig.json', import.meta.url));
const BODY_TYPES = fileURLToPath(new URL('body-types.ts', import.meta.url));

/**
 * TypeScript has no integer type, so the name of a field decides. These fields can have a fraction,
 * or exceed 64 bits. All other numbers are integers.
 */
const DOUBLE_FIELD = /(?:Ms|Micros|[rR]ate|Share|[pP]ercent(?:age)?|^retentionBytes|^lags)$/;

/** The broker passes these on as the schema registry has them, with any further fields. */
const FREE_FORM: Readonly<Record<string, Schema>> = {
  AvroType: { description: 'A schema in the JSON form of the Avro specification.' },
};

export const ref = (name: string): Schema => ({ $ref: `#/components/schemas/${name}` });

export class TypeSchemas implements Disposable {
  readonly components: Record<string, Schema> = {};
  private readonly api = new API({ cwd: import.meta.dirname });
  private readonly checker: Checker;
  private readonly bodyTypes: Type;
  private readonly typeByName = new Map<string, Type>();

  constructor() {
    const { checker, program } = this.api
      .createSnapshot({ openProjects: [PROJECT] })
      .getConfiguredProject(PROJECT)!;
    const module = checker.getSymbolAtLocation(program.getSourceFile(BODY_TYPES)!)!;
    this.checker = checker;
    this.bodyTypes = checker.getDeclaredTypeOfSymbol(
      checker.getMemberInModuleExports(module, 'BodyTypes')!,
    );
  }

  [Symbol.dispose](): void {
    this.api.close();
  }

  /** The schema of a path's response, as a component with this name. */
  bodyOf(path: keyof BodyTypes, name: string): Schema {
    const { checker } = this;
    const type = checker.getTypeOfSymbol(checker.getPropertyOfType(this.bodyTypes, path)!)!;
    if (nameOf(type) === name) return this.schemaOf(type, path);
    const schema = this.unnamedSchemaOf(type, path);
    if (JSON.stringify(this.components[name] ?? schema) !== JSON.stringify(schema)) {
      throw new Error(`${path}: another schema has the name ${name}.`);
    }
    this.components[name] = schema;
    return ref(name);
  }

  /** `place` is the path and the fields that lead to the type, such as `/v1/moves.moves.topic`. */
  private schemaOf(type: Type, place: string): Schema {
    const name = nameOf(type);
    if (name === undefined || this.isScalar(type)) return this.unnamedSchemaOf(type, place);
    if (name in FREE_FORM) return FREE_FORM[name]!;
    if (this.typeByName.get(name) === type) return ref(name);
    if (name in this.components) throw new Error(`${place}: another type has the name ${name}.`);
    this.typeByName.set(name, type);
    this.components[name] = {};
    const symbol = type.getAliasSymbol() ?? type.getSymbol()!;
    this.components[name] = { ...this.descriptionOf(symbol), ...this.unnamedSchemaOf(type, place) };
    return ref(name);
  }

  private unnamedSchemaOf(type: Type, place: string): Schema {
    const { checker } = this;
    if (type.isUnionType()) return this.unionOf(type.getTypes(), place);
    if (type.isStringLiteralType()) return { type: 'string', enum: [type.value] };
    // Such a type is a primitive with a brand, such as `NodeId`.
    if (type.isIntersectionType() && this.isScalar(type)) {
      return this.unnamedSchemaOf(type.getTypes().find((one) => this.isScalar(one))!, place);
    }
    if (type.flags & TypeFlags.StringLike) return { type: 'string' };
    if (type.flags & TypeFlags.BooleanLike) return { type: 'boolean' };
    if (type.flags & TypeFlags.NumberLike) {
      return DOUBLE_FIELD.test(place.split('.').at(-1)!)
        ? { type: 'number', format: 'double' }
        : { type: 'integer', format: 'int64' };
    }
    // `jsonText` writes undefined as null.
    if (type.flags & (TypeFlags.Null | TypeFlags.Undefined)) return { type: 'null' };
    const elements = (): Schema[] =>
      checker.getTypeArguments(type as TypeReference).map((one) => this.schemaOf(one, place));
    if (checker.isArrayType(type)) return { type: 'array', items: elements()[0] };
    if (checker.isTupleType(type)) return this.tupleOf(type as TypeReference, elements());
    if (type.isObjectType() || type.isIntersectionType()) return this.objectOf(type, place);
    throw new Error(`${place}: the type ${checker.typeToString(type)} has no JSON schema.`);
  }

  /** Client generators handle a list of types much better than `anyOf`, so scalars are merged. */
  private unionOf(members: readonly Type[], place: string): Schema {
    const schemas = distinct(members.map((member) => this.schemaOf(member, place)));
    const literals = schemas.flatMap((one) => (one['enum'] as string[] | undefined) ?? []);
    const isNullable = schemas.some(({ type }) => type === 'null');
    const others = [
      ...(literals.length > 0 ? [{ type: 'string', enum: literals }] : []),
      ...schemas.filter((one) => one['type'] !== 'null' && one['enum'] === undefined),
    ] as Schema[];
    const [only = { type: 'null' }] = others;
    if (others.length === 0 || (others.length === 1 && !isNullable)) return only;
    if (others.length > 1 || only['type'] === undefined || only['type'] === 'object') {
      return { anyOf: isNullable ? [...others, { type: 'null' }] : others };
    }
    const nullable = { ...only, type: [only['type'], 'null'] };
    return literals.length > 0 ? { ...nullable, enum: [...literals, null] } : nullable;
  }

  /** Most client generators ignore `prefixItems` and need `items`. */
  private tupleOf(type: TypeReference, prefixItems: Schema[]): Schema {
    const kinds = distinct(prefixItems);
    const required = this.checker
      .getPropertiesOfType(type)
      .filter(({ name, flags }) => /^\d+$/.test(name) && !(flags & SymbolFlags.Optional));
    const items = kinds.length === 1 ? { items: kinds[0] } : { prefixItems, items: {} };
    return { type: 'array', ...items, minItems: required.length, maxItems: prefixItems.length };
  }

  private objectOf(type: Type, place: string): Schema {
    const { checker } = this;
    const [index] = checker.getIndexInfosOfType(type);
    const fields = checker.getPropertiesOfType(type);
    if (fields.some(({ flags }) => flags & SymbolFlags.Method)) {
      throw new Error(`${place}: the type ${checker.typeToString(type)} is not plain data.`);
    }
    if (index !== undefined) {
      return { type: 'object', additionalProperties: this.schemaOf(index.valueType, place) };
    }
    const properties: Record<string, Schema> = {};
    const required: string[] = [];
    for (const field of fields.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      const fieldType = checker.getTypeOfSymbol(field)!;
      const members = fieldType.isUnionType() ? fieldType.getTypes() : [fieldType];
      // The compiler marks an optional field with a special kind of undefined.
      const values = members.filter(
        (one) => !(one.flags & TypeFlags.Undefined) || one === checker.getUndefinedType(),
      );
      if (values.length === 0) continue;
      const at = `${place}.${field.name}`;
      const schema =
        values.length === members.length ? this.schemaOf(fieldType, at) : this.unionOf(values, at);
      properties[field.name] = { ...this.descriptionOf(field), ...schema };
      // An undefined field is left out if the value has come from another broker as JSON.
      if (!members.some(({ flags }) => flags & TypeFlags.Undefined)) required.push(field.name);
    }
    return { type: 'object', ...(required.length > 0 && { required }), properties };
  }

  private isScalar(type: Type): boolean {
    const scalars = TypeFlags.StringLike | TypeFlags.NumberLike | TypeFlags.BooleanLike;
    if (type.isIntersectionType()) return type.getTypes().some((one) => this.isScalar(one));
    if (type.isUnionType()) return type.getTypes().every((one) => this.isScalar(one));
    return (type.flags & scalars) !== 0;
  }

  /** Leaves out the sentences that point to source files. */
  private descriptionOf(symbol: TypeSymbol): Schema {
    const description = symbol
      .getDocumentationComment(this.checker)
      .replaceAll(/\s+/g, ' ')
      .replaceAll(/\bundefined\b/g, 'null')
      .replaceAll(/\bUndefined\b/g, 'Null')
      .split(/(?<=\.) /)
      .filter((sentence) => !/\.ts\b/.test(sentence))
      .join(' ');
    return description === '' ? {} : { description };
  }
}

/** Undefined for a literal type, and for an instance of a generic one such as `Omit` or `Array`. */
function nameOf(type: Type): string | undefined {
  const alias = type.getAliasSymbol();
  if (alias !== undefined) return type.getAliasTypeArguments().length > 0 ? undefined : alias.name;
  return type.isClassOrInterface() ? type.getSymbol()!.name : undefined;
}

function distinct(schemas: readonly Schema[]): Schema[] {
  return [...new Map(schemas.map((schema) => [JSON.stringify(schema), schema])).values()];
}
