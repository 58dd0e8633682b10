// Loads and renders templates, which needs no configuration.
export { parseTemplateData } from '../insights/explain/templates/template-data.schema';
export { amtoolSample, typicalSample } from '../receivers/templates/examples';
export type { TemplateData } from '../receivers/templates/go-template-data';
export { LAYOUTS } from '../receivers/templates/handlebars/hbs-layouts';
export { openTemplates, withHandlebars } from '../receivers/templates/open-templates.loader';
export type { TemplateLanguage, TemplateLibrary } from '../receivers/templates/templates';
