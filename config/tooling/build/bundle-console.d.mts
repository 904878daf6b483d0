export function bundleConsole(dist: string, modules?: string): Promise<void>;
