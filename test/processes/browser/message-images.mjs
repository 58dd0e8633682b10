// The pictures of docs/templates.md, for doc-images.mjs: the built-in messages about alerts of the demo.

const escapeHtml = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** The markup that the built-in messages use. */
const markdown = (text) =>
  escapeHtml(text)
    .replace(/\[([^\]]+)\]\(([^)]+)\)/g, '<a>$1</a>')
    .replace(/\*\*(.+?)\*\*/g, '<b>$1</b>')
    .replace(/^- /gm, '• ')
    .replace(/\\([_*<>`|~\\])/g, '$1')
    .replace(/\\&(lt|gt);/g, '&$1;');
const slack = (text) => text.replace(/<[^|>]+\|([^>]+)>/g, '<a>$1</a>').replace(/^\*(.+?)\*/gm, '<b>$1</b>');

function card(receiver, { title, text }, toHtml, isFiring = true) {
  return `<section><h1>${receiver}</h1><div class="card ${isFiring ? 'firing' : 'resolved'}">
    <h2>${escapeHtml(title)}</h2><p>${toHtml(text)}</p></div></section>`;
}

const STYLE = `
  body { margin: 0; padding: 20px; width: 820px; font: 15px/1.45 Inter, 'Segoe UI', Roboto, Helvetica, Arial, sans-serif; background: #fff; color: #24282c }
  section + section { margin-top: 20px } h1 { font-size: 13px; color: #6b7280; margin: 0 0 6px }
  h2 { font-size: 15px; margin: 0 0 6px; overflow-wrap: anywhere } p { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere }
  a { color: #1a6fb5 } .card { border: 1px solid #dfe2e6; border-left: 4px solid #c8401f; border-radius: 4px; padding: 10px 14px }
  .card.resolved { border-left-color: #3f7d20 }`;

const page = (...sections) => `<!DOCTYPE html><meta charset="utf-8"><style>${STYLE}</style>${sections.join('')}`;

/** Renders the built-in notification templates with the demo at `url`. */
export async function messageImages(url) {
  const firing = async (alertname) => {
    const alerts = await (await fetch(`${url}/api/v2/alerts?filter=alertname=${alertname}`)).json();
    return alerts.map(({ labels, annotations, startsAt, generatorURL }) => ({
      labels,
      annotations,
      startsAt,
      generatorURL,
    }));
  };
  const resolved = (alert) => ({ ...alert, status: 'resolved', endsAt: new Date().toISOString() });
  const render = async (name, alerts, type = 'text') => {
    const { alertname, namespace, team } = alerts[0].labels;
    const request = {
      template: `{{> ${name}}}`,
      language: 'handlebars',
      receiver: `${team}-chat`,
      type,
      alerts,
      groupLabels: { alertname, namespace },
    };
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(request) };
    const response = await (await fetch(`${url}/api/tocsin/v1/templates/render`, options)).json();
    if (response.text === undefined) throw new Error(`${name}: ${JSON.stringify(response)}`);
    return response.text.trim();
  };
  const message = async (name, alerts) => ({
    title: await render('ntfy.default.title', alerts),
    text: await render(name, alerts),
  });
  const volume = await firing('KubePersistentVolumeFillingUp');
  const [crashed, ...crashing] = await firing('KubePodCrashLooping');
  const pods = await message('discord.default.message', await firing('KubePodNotReady'));
  const incident = await message('opsgenie.default.description', [...crashing, resolved(crashed)]);
  const phone = page(
    card('Pushover', await message('pushover.default.message', volume), escapeHtml),
    card('Pushover', await message('pushover.default.message', volume.map(resolved)), escapeHtml, false),
  );
  return [
    {
      name: 'message-mail',
      width: 680,
      html: await render('email.default.html', await firing('KubeHpaMaxedOut'), 'html'),
    },
    {
      name: 'message-chat',
      width: 860,
      html: page(
        card('Discord, Mattermost, Rocket.Chat', pods, markdown),
        card('Slack', await message('slack.default.text', volume), slack),
      ),
    },
    { name: 'message-incident', width: 860, html: page(card('Opsgenie, Splunk On-Call, Jira', incident, escapeHtml)) },
    { name: 'message-phone', width: 430, html: phone.replace('width: 820px', 'width: 390px') },
  ];
}
