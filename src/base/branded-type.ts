declare const brand: unique symbol;

/**
 * A branded type: a `T` that the compiler treats as a distinct type. For example, an `Offset`
 * cannot be passed where a `Term` is expected, although both are numbers. Each branded type has its
 * own function for creating values.
 */
export type Brand<T, Name extends string> = T & { readonly [brand]: Name };
