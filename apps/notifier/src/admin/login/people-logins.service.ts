import { Injectable, type OnModuleInit } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import { toComparableLogin } from '@tocsin/http/server/access/access-config';
import { ActiveConfig } from '../../config/active-config';
import type { NotifierConfig } from '../../config/notifier-config';
import { WebAccess } from '../../config/web-access.service';
import { indexPeopleByLogin } from './find-person';

/** Tells the access file which person of the running configuration a login belongs to. */
@Injectable()
export class PeopleLoginsService implements OnModuleInit {
  private readonly indexesByConfig = new WeakMap<NotifierConfig, ReturnType<typeof indexPeopleByLogin>>();

  constructor(
    private readonly access: WebAccess,
    private readonly active: ActiveConfig,
  ) {}

  onModuleInit(): void {
    if (this.access.file !== null) this.access.file.findPerson = (login) => this.findPerson(login);
  }

  private findPerson(login: string): string | null {
    const { config } = this.active;
    const peopleByLogin = getOrAdd(this.indexesByConfig, config, () => indexPeopleByLogin(config));
    return peopleByLogin.get(toComparableLogin(login)) ?? null;
  }
}
