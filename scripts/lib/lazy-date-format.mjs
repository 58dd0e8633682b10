// The build uses this file in place of `Intl.DateTimeFormat` in the servers' bundle.
//
// NestJS creates date formats for its loggers as soon as it is loaded, although Tocsin never uses those loggers. Creating the first
// format reads ICU's locale data, which costs the evaluator about 5 MiB of resident memory.

/** Behaves like `Intl.DateTimeFormat`, but creates a format for the default locale only when it is first used. */
const LazyDateTimeFormat = new Proxy(globalThis.Intl.DateTimeFormat, {
  construct(DateTimeFormat, [locales, options]) {
    // Callers rely on the constructor to reject an unknown time zone.
    if (locales !== undefined || options?.timeZone !== undefined) return new DateTimeFormat(locales, options);
    let format;
    return new Proxy(Object.create(DateTimeFormat.prototype), {
      get(_, name) {
        format ??= new DateTimeFormat(locales, options);
        return typeof format[name] === 'function' ? format[name].bind(format) : format[name];
      },
    });
  },
});

export { LazyDateTimeFormat as 'Intl.DateTimeFormat' };
