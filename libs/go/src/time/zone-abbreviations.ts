/** The abbreviations of the IANA database, by the English names of Intl without "Standard" and "Time". Intl itself knows only those of
 *  a locale's own region. Other zones have none in the database, either: they are printed as `+03`. */
const TABLE = `Alaska AKST, Alaska Daylight AKDT, American Samoa SST, Atlantic AST, Atlantic Daylight ADT,
  Australian Central ACST, Australian Central Daylight ACDT, Australian Eastern AEST, Australian Eastern Daylight AEDT,
  Australian Western AWST, British Summer BST, Central CST, Central Daylight CDT, Central Africa CAT,
  Central European CET, Central European Summer CEST, Central Indonesia WITA, Chamorro ChST, China CST,
  Coordinated Universal UTC, Cuba CST, Cuba Daylight CDT, East Africa EAT, Eastern EST, Eastern Daylight EDT,
  Eastern European EET, Eastern European Summer EEST, Eastern Indonesia WIT, Greenwich Mean GMT, Hawaii-Aleutian HST,
  Hawaii-Aleutian Daylight HDT, Hong Kong HKT, India IST, Irish IST, Israel IST, Israel Daylight IDT, Japan JST,
  Korean KST, Mexican Pacific MST, Moscow MSK, Mountain MST, Mountain Daylight MDT, New Zealand NZST,
  New Zealand Daylight NZDT, Newfoundland NST, Newfoundland Daylight NDT, Pacific PST, Pacific Daylight PDT,
  Pakistan PKT, Philippine PST, South Africa SAST, Taipei CST, Taiwan CST, West Africa WAT, Western European WET,
  Western European Summer WEST, Western Indonesia WIB, Yukon MST`;

const ABBREVIATIONS = new Map(
  TABLE.split(',').map((row) => {
    const words = row.trim().split(' ');
    return [words.slice(0, -1).join(' '), words.at(-1)];
  }),
);

/** `CEST` for `Central European Summer Time`. */
export function abbreviationOf(longName: string): string | undefined {
  return ABBREVIATIONS.get(longName.replace(/(?: Standard)? Time$/, ''));
}
