/**
 * Serves the OpenAPI file, which `npm run docs` generates. It is read on the first request and never
 * parsed, so a broker that nobody asks spends no time or memory on it.
 */
import { readFile } from 'node:fs/promises';
import { httpError, JSON_TYPE, type HttpResponse } from './response-builders.ts';

/** At the root, so that the file's relative server URL is right behind any proxy. */
export const OPENAPI_PATH = '/openapi.json';

/** Where the file is if this code runs from src/gateway/http or a bundle. */
const DIRECTORIES = ['./', '../'];
/** The file says nothing about the cluster, so an API viewer on any site may load it. */
const HEADERS = { 'Access-Control-Allow-Origin': '*' };

let file: Promise<Uint8Array> | undefined;

export async function openApiFile(): Promise<HttpResponse> {
  file ??= Promise.any(
    DIRECTORIES.map((directory) => readFile(new URL(`${directory}openapi.json`, import.meta.url))),
  );
  try {
    return { status: 200, type: JSON_TYPE, body: await file, headers: HEADERS };
  } catch {
    // The cause may pass, for example if the process is out of file descriptors.
    file = undefined;
    return httpError(404, 'NOT_FOUND', 'This broker cannot read its dist/openapi.json.');
  }
}
