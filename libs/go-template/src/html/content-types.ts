/** The kind of content a value's type declares as safe. Such a text is not escaped in the matching context. */
export type ContentType = 'plain' | 'html' | 'url';

/** Printed instead of an unsafe value. The word is Go's, so that users find it in a search engine. */
export const failsafe = 'ZgotmplZ';

/** Escapes a text for one context. */
export type TextEscaper = (text: string, type: ContentType) => string;
