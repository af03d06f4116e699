// A real OpenID provider on loopback, with pushed authorization requests. The login name selects one of the users below.
// Arguments: the port, and the client's redirect URIs. POST /rotate signs with a new key, and keeps the old ones.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { createServer } from "node:http";
import Provider from "oidc-provider";

const [port, ...redirectUris] = process.argv.slice(2);
const teams = Array.from({ length: 1000 }, (_, index) => `team-${index}`);
const users = {
  nested: { oid: "person-1", realm_access: { roles: ["shop"] } },
  ungrouped: { oid: "person-2" },
  many: { oid: "person-3", realm_access: { roles: teams } },
  misspelled: { oid: "person-4", realm_access: { roles: ["/shop", "support"] } },
};
const client = {
  client_id: "quorate",
  client_secret: "secret",
  redirect_uris: redirectUris,
  token_endpoint_auth_method: "client_secret_post",
  grant_types: ["authorization_code", "client_credentials"],
};
const api = { scope: "", audience: "api", accessTokenFormat: "jwt" };
const keys = [];
let keyFetches = 0;

function createWithNewKey() {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  keys.unshift({ ...privateKey.export({ format: "jwk" }), kid: randomUUID() });
  return new Provider(`http://127.0.0.1:${port}`, {
    clients: [client],
    jwks: { keys },
    claims: { openid: ["sub"], profile: ["oid", "realm_access"] },
    features: {
      pushedAuthorizationRequests: { enabled: true },
      clientCredentials: { enabled: true },
      resourceIndicators: { enabled: true, getResourceServerInfo: () => api },
    },
    findAccount: (_, accountId) => ({ accountId, claims: () => ({ sub: accountId, ...users[accountId] }) }),
  }).callback();
}

let provider = createWithNewKey();
createServer((request, response) => {
  if (request.url === "/jwks") keyFetches++;
  if (request.url === "/rotate") provider = createWithNewKey();
  if (["/rotate", "/key-fetches"].includes(request.url)) response.end(`${keyFetches}`);
  else provider(request, response);
}).listen(port, "127.0.0.1");
