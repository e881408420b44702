// Drives the demo with a client generated from its OpenAPI document, and validates every
// response against that document. integration/openapi.sh runs it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Ajv2020 } from "ajv/dist/2020.js";
import createClient from "openapi-fetch";
import type { paths } from "./api.js";

const baseUrl = process.env.API;
const headers = { Authorization: `Bearer ${process.env.TOKEN}` };
const doc = JSON.parse(readFileSync("openapi.json", "utf8"));
const ajv = new Ajv2020({ strict: false, validateFormats: false, unicodeRegExp: false, inlineRefs: false }).addSchema(doc, "api");
let validated = 0;

async function validate(method: string, route: string, response: Response) {
  const what = `${method} ${route} ${response.status}`;
  const declared = doc.paths[route][method].responses[response.status];
  assert(declared, `${what} is not declared`);
  const type = response.headers.get("Content-Type");
  if (!type?.includes("json")) return;
  const escape = (s: string) => encodeURIComponent(s.replaceAll("/", "~1"));
  const at = declared.$ref ?? `#/paths/${escape(route)}/${method}/responses/${response.status}`;
  validated++;
  if (!ajv.validate({ $ref: `api${at}/content/${escape(type)}/schema` }, await response.clone().json())) {
    console.error(what, ajv.errorsText());
    process.exitCode = 1;
  }
}

const api = createClient<paths>({ baseUrl, headers });
api.use({ onResponse: ({ request, schemaPath, response }) => validate(request.method.toLowerCase(), schemaPath, response) });

const params = { path: { id: "web1" } };
const node = await api.GET("/api/v1/nodes/{id}", { params });
for (const want of [200, 412]) {
  const { response } = await api.PUT("/api/v1/nodes/{id}", {
    params: { ...params, header: { "If-Match": node.response.headers.get("ETag")! } },
    body: { ...node.data!, notes: "changed" },
  });
  assert.equal(response.status, want);
}

const session = (await api.POST("/api/v1/sessions", { body: { unit: "shop" } })).data!.id;
for (; ; await sleep(200)) {
  const { whole } = (await api.GET("/api/v1/sessions/{id}", { params: { path: { id: session } } })).data!;
  if (whole.state === "ended") {
    assert.equal(whole.status, "normal");
    break;
  }
}
assert((await api.GET("/api/v1/events", { params: { query: { kind: ["internal"] } } })).data!.events!.length > 0);

// Every read, with the first object of its list, and every change with an unreadable body.
const firstOf = new Map<string, string>();
for (const route of Object.keys(doc.paths).sort()) {
  const url = baseUrl + route.replace(/\{\w+\}/g, encodeURIComponent(firstOf.get(route.split("/{")[0]) ?? "1"));
  if (doc.paths[route].get && !/(stream|output|backup|diag)$/.test(route)) {
    const response = await fetch(url, { headers });
    await validate("get", route, response);
    const body = response.headers.get("Content-Type")?.includes("json") ? await response.json() : await response.text();
    const first = [body, ...Object.values(body ?? {})].find(Array.isArray)?.[0];
    firstOf.set(route, route.endsWith("/runs") ? first?.name : (first?.id ?? first?.name ?? first?.term));
  }
  for (const method of ["put", "post"].filter((m) => doc.paths[route][m]?.requestBody)) {
    for (const type of ["application/json", "image/png"]) {
      await validate(method, route, await fetch(url, { method, headers: { ...headers, "Content-Type": type }, body: "{" }));
    }
  }
}
console.log(`${validated} responses checked`);
