/**
 * The .proto files that a schema can import without declaring a schema reference, because
 * Confluent's registry and clients have them built in. protobufjs provides the files under
 * `google/protobuf`. This table has the field names and numbers for the other files.
 */

/** `fields` are numbered from 1. */
function message(name: string, ...fields: string[]): string {
  return `message ${name} { ${fields.map((field, at) => `${field} = ${at + 1};`).join(' ')} }`;
}

/** Builds a Protobuf enum definition from space-separated names, which are numbered from 0. */
function enumeration(name: string, symbols: string): string {
  return `enum ${name} { ${symbols
    .split(' ')
    .map((symbol, at) => `${symbol} = ${at};`)
    .join(' ')} }`;
}

const typed = (type: string, names: string): string[] =>
  names.split(' ').map((name) => `${type} ${name}`);
const uses = (name: string): string => `import "google/protobuf/${name}.proto";`;

const DEFINITIONS: Readonly<Record<string, string>> = {
  'confluent/type/decimal': message('Decimal', 'bytes value', 'uint32 precision', 'int32 scale'),
  'google/type/calendar_period': enumeration(
    'CalendarPeriod',
    'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR',
  ),
  'google/type/color':
    uses('wrappers') +
    message('Color', ...typed('float', 'red green blue'), 'google.protobuf.FloatValue alpha'),
  'google/type/date': message('Date', ...typed('int32', 'year month day')),
  'google/type/datetime': `${uses('duration')} ${message('TimeZone', 'string id', 'string version')}
    message DateTime {
      int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5; int32 seconds = 6; int32 nanos = 7;
      oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }
    }`,
  'google/type/dayofweek': enumeration(
    'DayOfWeek',
    'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY',
  ),
  'google/type/decimal': message('Decimal', 'string value'),
  'google/type/expr': message('Expr', ...typed('string', 'expression title description location')),
  'google/type/fraction': message('Fraction', ...typed('int64', 'numerator denominator')),
  'google/type/interval':
    uses('timestamp') +
    message('Interval', ...typed('google.protobuf.Timestamp', 'start_time end_time')),
  'google/type/latlng': message('LatLng', ...typed('double', 'latitude longitude')),
  'google/type/money': message('Money', 'string currency_code', 'int64 units', 'int32 nanos'),
  'google/type/month': enumeration(
    'Month',
    'MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
  ),
  'google/type/phone_number': `message PhoneNumber {
      ${message('ShortCode', 'string region_code', 'string number')}
      oneof kind { string e164_number = 1; ShortCode short_code = 2; }
      string extension = 3;
    }`,
  'google/type/postal_address': message(
    'PostalAddress',
    'int32 revision',
    ...typed(
      'string',
      'region_code language_code postal_code sorting_code administrative_area locality sublocality',
    ),
    ...typed('repeated string', 'address_lines recipients'),
    'string organization',
  ),
  'google/type/quaternion': message('Quaternion', ...typed('double', 'x y z w')),
  'google/type/timeofday': message('TimeOfDay', ...typed('int32', 'hours minutes seconds nanos')),
};

/**
 * The text of each .proto file, keyed by its import path. The package name is derived from the
 * directory in that path.
 */
export const BUILT_IN_PROTOS: ReadonlyMap<string, string> = new Map(
  Object.entries(DEFINITIONS).map(([path, definitions]) => [
    `${path}.proto`,
    `syntax = "proto3"; package ${path.split('/').slice(0, -1).join('.')}; ${definitions}`,
  ]),
);
