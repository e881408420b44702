// An OpenID Connect provider for TestConsoleSingleSignOn. Every name signs in with any password.
// Arguments: the folder of node_modules, the issuer, a PEM file with certificate and key, redirect URIs.
// A user does not exist while the working directory has the file removed-NAME.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:https";

const [modules, issuer, pemFile, ...redirects] = process.argv.slice(2);
const { default: Provider } = await import(`${modules}/oidc-provider/lib/index.js`);
const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const key = privateKey.export({ format: "jwk" });
const provider = new Provider(issuer, {
  clients: [{
    client_id: "futago", client_secret: "a secret", redirect_uris: redirects,
    grant_types: ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
  }],
  jwks: { keys: [key] },
  cookies: { keys: [randomUUID()] },
  claims: { openid: ["sub"], profile: ["preferred_username"], groups: ["groups"] },
  features: { deviceFlow: { enabled: true } },
  pkce: { required: () => true },
  rotateRefreshToken: true,
  findAccount: (_, id) => existsSync(`removed-${id}`) ? undefined : { accountId: id, claims: () => ({ sub: id, preferred_username: id, groups: ["ops"] }) },
});
const pem = readFileSync(pemFile), { hostname, port } = new URL(issuer);
createServer({ cert: pem, key: pem }, provider.callback()).listen(port, hostname, () => console.log("ready"));
