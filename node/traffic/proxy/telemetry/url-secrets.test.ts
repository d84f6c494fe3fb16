import test from 'ava'
import { withoutSecrets } from './url-secrets.ts'

test('the values of the usual names of secrets are masked, in every spelling', (t) => {
  const names = `token access_token id_token_hint private-token resetToken TOKEN api_key apiKey key password user[password]
    user%5Bpassword%5D data[key] client_secret code sig signature X-Amz-Signature X-Amz-Credential X-Amz-Security-Token
    PHPSESSID SAMLResponse ticket %74oken ${'long_'.repeat(20)}token`
  for (const name of names.split(/\s+/))
    t.is(withoutSecrets(`/a?x=1&${name}=s3/c;r?e%26t==&y=2`), `/a?x=1&${name}=***&y=2`)
})

test('secrets are masked in path parameters, fragments and nested URLs', (t) => {
  for (const url of [
    '/cart;jsessionid=@/items?page=2',
    '/cart;a=1;jsessionid=@;b=2',
    '/cart;jsessionid=@?token=@',
    'https://shop.example/#access_token=@&state=1',
    '/login?next=/reset?token=@&lang=ko',
    '/login?next=%2Freset%3Fcode%3D@%26page%3D2&lang=ko',
    '/a?x=1;token=@',
  ])
    t.is(withoutSecrets(url.replaceAll('@', 'hunter2')), url.replaceAll('@', '***'))
})

test('ordinary parameters, and names without a value, stay as they are', (t) => {
  for (const url of [
    '/token/key?q=token&keyword=a&sort_key=b&zip_code=c&bypass=d&author=e&design=f&tokens=3',
    '/a?token&token=&=x&%=%3&y=%zz%',
    '/info/refs?service=git-upload-pack',
  ])
    t.is(withoutSecrets(url), url)
})

test('a value that is shorter than the mask does not overwrite what follows it', (t) => {
  t.is(withoutSecrets('/?pw=1&key=22&x=3'), '/?pw=*&key=**&x=3')
})
