/** The supported SASL mechanisms, best first. */
export const SASL_MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'OAUTHBEARER', 'PLAIN'] as const;

export type SaslMechanism = (typeof SASL_MECHANISMS)[number];
