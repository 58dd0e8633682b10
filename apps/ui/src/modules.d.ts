declare module 're2js?whole' {
  export * from 're2js';
}
