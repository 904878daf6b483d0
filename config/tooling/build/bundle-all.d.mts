export function bundleAll(directory: string): Promise<void>;
