import { Module } from '@nestjs/common';
import { ServerUrlsModule } from '../../addresses/server-urls.module';
import { McpController } from './mcp.controller';
import { McpService } from './mcp.service';
import { OwnApiClient } from './own-api.client';

/** Offers read-only tools to AI agents, over the Model Context Protocol (MCP). */
@Module({ imports: [ServerUrlsModule], controllers: [McpController], providers: [McpService, OwnApiClient] })
export class McpModule {}
