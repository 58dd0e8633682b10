/** The bytes in a mebibyte. */
export const MIB = 1_024 * 1_024;
