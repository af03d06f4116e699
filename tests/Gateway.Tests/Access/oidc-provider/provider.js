// A real OpenID provider on loopback, with pushed authorization requests. The login name selects one of the users below.
// Arguments: the port, and the client's redirect URI.
import Provider from "oidc-provider";

const [port, redirectUri] = process.argv.slice(2);
const users = { nested: { oid: "person-1", realm_access: { roles: ["shop"] } }, ungrouped: { oid: "person-2" } };

new Provider(`http://127.0.0.1:${port}`, {
  clients: [{ client_id: "quorate", client_secret: "secret", redirect_uris: [redirectUri], token_endpoint_auth_method: "client_secret_post" }],
  claims: { openid: ["sub"], profile: ["oid", "realm_access"] },
  features: { pushedAuthorizationRequests: { enabled: true } },
  findAccount: (_, accountId) => ({ accountId, claims: () => ({ sub: accountId, ...users[accountId] }) }),
}).listen(port, "127.0.0.1");
