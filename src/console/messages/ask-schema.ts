import { fetchSchema } from '../../schema/schema-view.ts';
import type { Schema, SchemaQuery } from '../../schema/schema.ts';
import { whenConnected } from './when-connected.ts';

export async function askSchema(query: SchemaQuery): Promise<Schema> {
  return fetchSchema(await whenConnected(), query);
}
