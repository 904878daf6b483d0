import { fetchSchema } from '../../schema/fetch-schema.ts';
import type { Schema, SchemaQuery } from '../../schema/registry-schema-types.ts';
import { whenConnected } from './when-connected.ts';

export async function fetchSchemaById(query: SchemaQuery): Promise<Schema> {
  return fetchSchema(await whenConnected(), query);
}
