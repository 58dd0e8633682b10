import { type DynamicModule, RequestMethod, type Type } from '@nestjs/common';
import { METHOD_METADATA, MODULE_METADATA, PATH_METADATA } from '@nestjs/common/constants';
import { FASTIFY_ROUTE_CONFIG_METADATA } from '@nestjs/platform-fastify/constants';
import { AppModule as EvaluatorModule } from '@tocsin/evaluator/app/app.module';
import type { RouteSettings } from '@tocsin/http/server/route-flags.controller';
import { AppModule as NotifierModule } from '@tocsin/notifier/app/app.module';

export interface Route {
  readonly method: string;
  /** With parameters, such as `/api/v2/silence/:id`. */
  readonly path: string;
  readonly controller: Type;
  /** The name of the controller's method. */
  readonly handlerName: string;
  readonly flags: RouteSettings;
}

/** Returns all endpoints of the notifier. */
export function notifierRoutes(): Route[] {
  return routesOf(NotifierModule);
}

/** Returns all endpoints of the evaluator. */
export function evaluatorRoutes(): Route[] {
  return routesOf(EvaluatorModule);
}

function routesOf(root: Type | DynamicModule): Route[] {
  return [...new Set(controllersOf(root))].flatMap(routesIn);
}

/** Returns the controllers of a module and of every module that it imports. */
function controllersOf(definition: Type | DynamicModule): Type[] {
  const {
    module,
    controllers = [],
    imports = [],
  } = 'module' in definition ? definition : ({ module: definition } as DynamicModule);
  const declared = (key: string): Type[] => Reflect.getMetadata(key, module) ?? [];
  const imported = [...declared(MODULE_METADATA.IMPORTS), ...(imports as DynamicModule[])];
  return [...declared(MODULE_METADATA.CONTROLLERS), ...controllers, ...imported.flatMap(controllersOf)];
}

function routesIn(controller: Type): Route[] {
  const prototype = controller.prototype as object;
  return Object.getOwnPropertyNames(prototype).flatMap((name) => {
    const handler = Object.getOwnPropertyDescriptor(prototype, name)?.value as object | undefined;
    const method = handler && (Reflect.getMetadata(METHOD_METADATA, handler) as RequestMethod | undefined);
    if (handler === undefined || method === undefined) return [];
    const parents = pathsOf(controller);
    return parents.flatMap((parent) =>
      pathsOf(handler).map((path) => ({
        method: RequestMethod[method],
        path: `/${parent}/${path}`.replace(/\/+/g, '/'),
        controller,
        handlerName: name,
        flags: (Reflect.getMetadata(FASTIFY_ROUTE_CONFIG_METADATA, handler) ?? {}) as RouteSettings,
      })),
    );
  });
}

function pathsOf(target: object): string[] {
  return [Reflect.getMetadata(PATH_METADATA, target) as string | string[]].flat();
}
