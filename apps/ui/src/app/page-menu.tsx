import { Button, Menu } from '@mantine/core';
import { MenuIcon } from '../components/icons';
import { type PageEntry, pages } from '../pages/pages';
import { PageCount } from './page-count';
import classes from './shell.module.css';
import { setPaused, useIsPaused, useLive } from '../live/use-live';

/** Shows the connection's state; pressing it pauses or resumes live updates. */
export function LiveButton() {
  const isPaused = useIsPaused();
  const { phase } = useLive().connection;
  const texts = { live: 'Live', loading: 'Loading', updating: 'Updating', disconnected: 'Offline' };
  const healths = { live: 'good', loading: 'idle', updating: 'idle', disconnected: 'failing' };
  return (
    <Button
      className={classes.live ?? ''}
      variant="subtle"
      color="gray"
      size="compact-sm"
      aria-pressed={isPaused}
      title={isPaused ? 'Resume (p)' : 'Pause live updates (p)'}
      onClick={() => setPaused(!isPaused)}
      leftSection={<span className="dot" data-health={isPaused ? 'paused' : healths[phase]} aria-hidden />}
    >
      {isPaused ? 'Paused' : texts[phase]}
    </Button>
  );
}

/** All pages in a menu, for phones. */
export function PageMenu({ current }: { current: PageEntry | undefined }) {
  return (
    <Menu position="bottom-start" width={220}>
      <Menu.Target>
        <Button className={classes.pageMenu ?? ''} variant="subtle" color="gray" leftSection={<MenuIcon />}>
          {current?.title ?? 'Menu'}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {pages.map((page) => (
          <Menu.Item
            key={page.path}
            component="a"
            href={`#/${page.path}`}
            aria-current={page === current ? 'page' : undefined}
            rightSection={<PageCount path={page.path} />}
          >
            {page.title}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
