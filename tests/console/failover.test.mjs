// Today, while a cluster changes its leader.

import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";

import { Server, eventually, idNumber, interlock, reserveAddress, search, signIn, startConsortium } from "./harness/index.mjs";

const database = process.env.INTERLOCK_POSTGRES;
assert.ok(database, "this test needs PostgreSQL: run it with tests/console/test");

const [leader] = await startConsortium({ members: [{ id: "acme" }] });
const token = await leader.createToken("li");
await leader.call("Platform/OpenDispute", { flag: await leader.flag(idNumber(1)) });
await leader.stop();

const cluster = (name) => `[cluster]\nname = "${name}"\ndatabase = "${database}"\nlisten = "${reserveAddress()}"\n`;
const listening = () => `listen = "${reserveAddress()}"\n`;
const single = readFileSync(join(leader.directory, "node.toml"), "utf8");
const configure = (directory, text) => {
  writeFileSync(join(directory, "node.toml"), text);
  return ["--config", join(directory, "node.toml")];
};
await interlock(["cluster", "init", ...configure(leader.directory, `${listening()}${single}\n${cluster("a")}`)]);
await leader.start();
await leader.ready();

const [directory, address] = [`${leader.directory}-b`, reserveAddress()];
cpSync(join(leader.directory, "feed.key"), join(directory, "feed.key"));
const config = configure(directory, `${listening()}${single.replace(new URL(leader.address).host, address)}\n${cluster("b")}`);
await interlock(["cluster", "join", ...config]);
const standby = new Server(["node", "run", ...config]);
after(() => standby.stop("SIGKILL"));
await standby.waitFor("the standby is ready", async () => (await fetch(`http://${address}/readyz`)).ok);

test("Today opens throughout a failover, and never shows an empty work list", async (t) => {
  const site = await leader.startConsole([], {}, `${leader.address},http://${address}`);
  const page = await signIn(t, site, token);
  const disputes = page.locator("#work tr[data-kind=disputes]");
  assert.equal(await disputes.count(), 1);

  await leader.node.stop("SIGKILL");
  const shown = [];
  await eventually("the new leader serves the work list", async () => {
    const status = (await page.goto("/")).status();
    const [hasWork, saysWhy] = [await disputes.count(), await page.locator("#no-work").count()];
    shown.push([status, hasWork + saysWhy, await page.locator("#q").count()].join());
    return hasWork === 1 && /leader/.test(await interlock(["cluster", "status", "--node", `unix:${join(directory, "api.sock")}`]).then((it) => it.split("\n")[0]));
  });
  assert.deepEqual([...new Set(shown)], ["200,1,1"]);

  await search(page, idNumber(1));
  assert.match(await page.locator("#answer").innerText(), /dispute/);
});
