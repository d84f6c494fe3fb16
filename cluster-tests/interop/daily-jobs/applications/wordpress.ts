/** WordPress with its block editor, in Chromium. */
import assert from 'node:assert/strict'
import { mkdirSync, symlinkSync } from 'node:fs'
import { mariadbPrograms } from '../../mariadb.ts'
import { scratchDirectory, type Owner } from '../../programs.ts'
import { password, user, type Application } from '../application.ts'
import { run, withMounts, writeInto } from '../commands.ts'
import type { Workday } from '../workday.ts'
import { phpPrograms, servePhp, startDatabase } from './php.ts'

const root: string = '/usr/share/wordpress'

async function start(owner: Owner, origin: string): Promise<number> {
  const directory = scratchDirectory(owner)
  const constants = {
    DB_HOST: `127.0.0.1:${await startDatabase(owner)}`,
    DB_NAME: 'site',
    DB_USER: user,
    DB_PASSWORD: password,
    DB_CHARSET: 'utf8mb4',
    WP_HOME: origin,
    WP_SITEURL: origin,
    WP_CONTENT_DIR: `${directory}/wp-content`,
    WP_HTTP_BLOCK_EXTERNAL: true,
    DISABLE_WP_CRON: true,
  }
  const lines = Object.entries(constants).map(([name, value]) => `define('${name}', ${JSON.stringify(value)});`)
  writeInto(directory, 'etc/config-default.php', `<?php ${lines.join('\n')}`)
  const offline = `<?php add_filter('pre_http_request', fn() => new WP_Error('offline', 'Offline'));
    add_filter('pre_wp_mail', '__return_true');`
  writeInto(directory, 'wp-content/mu-plugins/offline.php', offline)
  mkdirSync(`${directory}/wp-content/plugins`)
  symlinkSync(`${root}/wp-content/themes`, `${directory}/wp-content/themes`)
  const mounts = { '/etc/wordpress': `${directory}/etc` }
  const install = `define('WP_INSTALLING', true);
    $_SERVER['HTTP_HOST'] = '${new URL(origin).host}';
    require '${root}/wp-load.php';
    require '${root}/wp-admin/includes/upgrade.php';
    wp_install('Notes', '${user}', '${user}@example.test', false, '', '${password}');
    update_option('permalink_structure', '/%postname%/');
    update_option('rewrite_rules', '');
    update_option('show_avatars', 0);
    update_option('uploads_use_yearmonth_folders', 0);`
  await run(withMounts(mounts, ['php', '-r', install]))
  return servePhp(owner, {
    root,
    directory,
    mounts,
    directives: `location /wp-content/uploads/ { root ${directory}; expires 1h; }`,
  })
}

/** Adds blocks in the open editor, and saves the post with these attributes. */
async function savePost({ page, content }: Workday, text: string, attributes: object): Promise<void> {
  const blocks = [
    ['core/paragraph', { content: `${text} <a href="/about/">${content.sentence()}</a>` }],
    ['core/code', { content: content.code().replaceAll('&', '&amp;').replaceAll('<', '&lt;') }],
    ['core/html', { content: `<table style="width: 100%"><tr><td>${content.sentence()}</td></tr></table>` }],
  ]
  const isSaved = await page.evaluate(`(async () => {
    const blocks = ${JSON.stringify(blocks)}.map((block) => wp.blocks.createBlock(...block))
    const editor = wp.data.dispatch('core/editor')
    await editor.resetEditorBlocks(blocks)
    await editor.editPost(${JSON.stringify(attributes)})
    await editor.savePost()
    return wp.data.select('core/editor').didPostSaveRequestSucceed()
  })()`)
  assert(isSaved, 'the editor could not save the post')
}

export const wordpress: Application = {
  name: 'wordpress',
  profile: 'wordpress',
  needs: [...phpPrograms, ...mariadbPrograms, `${root}/wp-content/themes/twentytwentythree`],
  start,
  guardedFields: [
    ['query', '/', 'cat'],
    ['form', '/wp-login.php', 'log'],
    ['form', '/wp-comments-post.php', 'author'],
    ['json', '/wp-json/wp/v2/posts/1', 'slug'],
  ],
  profileFields: [
    ['json', '/wp-json/wp/v2/posts/1', 'content'],
    ['form', '/wp-login.php', 'pwd'],
  ],
  jobs: {
    async 'sign in'(day) {
      // Without the slash, nginx redirects to its own port.
      await day.page.goto('/wp-admin')
      // The page moves the focus once, after a delay.
      await day.page.fill('#user_login:focus', user)
      await day.page.fill('#user_pass', password)
      await day.submit('#wp-submit')
      await day.sees('h1', 'Dashboard')
    },
    async 'save a private article with HTML and code'(day) {
      await day.page.goto('/wp-admin/post-new.php')
      await day.page.locator('.editor-post-title').waitFor()
      await savePost(day, day.secret, { title: day.content.sentence(), slug: day.project, status: 'private' })
      await day.assertPrivate(`/${day.project}/`)
    },
    async 'revise and publish the article'(day) {
      await savePost(day, day.project, { status: 'publish' })
      await day.page.goto(`/${day.project}/`)
      await day.sees('.entry-content', day.project)
    },
    async 'comment with code'(day) {
      const code = day.content.code().replaceAll('<', '&lt;')
      await day.page.fill('#comment', `${day.content.sentence()} ${day.project}\n<code>${code}</code>`)
      await day.submit('#submit')
      await day.sees('.wp-block-comment-content', day.project)
    },
    async 'upload and download 50 MB'(day) {
      const bytes = day.content.pdf(50)
      const name = `${day.content.name()}.pdf`
      await day.page.goto('/wp-admin/media-new.php')
      await day.page.setInputFiles('.moxie-shim input', day.file(name, bytes))
      await day.page.locator('a.edit-attachment').waitFor()
      await day.assertPublic(`/wp-content/uploads/${name}`, bytes)
    },
    async search(day) {
      await day.page.goto(`/?s=${day.project}`)
      await day.sees('.wp-block-post-excerpt', day.project)
    },
  },
}
