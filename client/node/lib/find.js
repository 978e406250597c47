// Finds the daemon of this host, by the same rules as the command `bellwether`. Each call of a lock searches anew, and
// the folders are local, so it reads them synchronously, which costs far less than the pool of threads.
'use strict';

const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const { BellwetherError } = require('./error');
const { IS_LINUX, PORT_FILE } = require('./platform');

const SYSTEM_BASE = '/run/bellwether';
const DEEPEST = 4; // A limit in case that a large folder is searched.
const HOW = 'with runDir or with BELLWETHER_RUN_DIR in the environment';

const socketOf = (node) => path.join(node, 'http.sock');

// Returns undefined if this process finds no such file.
function statOf(file, stat = fs.statSync) {
  try {
    return stat(file, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

// Any user can make a folder in /tmp.
function isOurs(folder) {
  const found = statOf(folder, fs.lstatSync);
  return found?.isDirectory() && found.uid === process.geteuid();
}

function defaultBases() {
  if (process.geteuid() === 0) return [SYSTEM_BASE];
  const runtime = process.env.XDG_RUNTIME_DIR || '';
  if (path.isAbsolute(runtime)) return [path.join(runtime, 'bellwether'), SYSTEM_BASE];
  const own = `/tmp/bellwether-${process.geteuid()}`;
  return isOurs(own) ? [own, SYSTEM_BASE] : [SYSTEM_BASE];
}

function mayExist(file) {
  try {
    return Boolean(fs.statSync(file));
  } catch (error) {
    return error.code !== 'ENOENT';
  }
}

// Where tools/mesh.sh and `bellwetherd --dev` run their nodes. The latter always leads, so it must not take the place
// of a real daemon that is down.
function trialBases() {
  const signs = [...defaultBases(), '/etc/bellwether/mesh.toml', '/etc/bellwether.toml',
    `/tmp/bellwether-${process.geteuid()}`, `/run/user/${process.geteuid()}/bellwether`];
  const hasRealMesh = signs.some(mayExist);
  const kinds = hasRealMesh ? ['mesh'] : ['mesh', 'dev'];
  return kinds.map((kind) => `/tmp/bellwether-${kind}-${process.geteuid()}`).filter(isOurs);
}

function nodesBelow(folders, denied, depth = DEEPEST) {
  return folders.flatMap((folder) => {
    if (statOf(socketOf(folder))?.isSocket()) return [folder];
    try {
      const entries = depth > 0 ? fs.readdirSync(folder, { withFileTypes: true }) : [];
      const below = entries.filter((entry) => entry.isDirectory()).map((entry) => path.join(folder, entry.name));
      return nodesBelow(below, denied, depth - 1);
    } catch (error) {
      if (error.code === 'EACCES' || error.code === 'ERR_ACCESS_DENIED') denied.push(folder);
      return [];
    }
  });
}

async function answering(nodes) {
  const answers = await Promise.all(nodes.map((node) => new Promise((resolve) => {
    const connection = net.connect(socketOf(node), () => connection.destroy());
    connection.on('error', () => resolve(false)).on('close', () => resolve(true));
  })));
  return nodes.filter((_, index) => answers[index]);
}

function findFake(runDir) {
  const file = runDir && path.join(runDir, PORT_FILE);
  if (file && fs.existsSync(file)) return { host: '127.0.0.1', port: fs.readFileSync(file, 'utf8') };
  throw new BellwetherError('forbidden', `bellwether needs Linux, and this is ${process.platform}: run the program ` +
    'in a container beside bellwetherd, or test it with the FakeNode of bellwether-client/testing.js');
}

// Under `node --permission`, a retry cannot help.
function requirePermission(scope, flag, file) {
  if (!process.permission || process.permission.has(scope, file)) return;
  throw new BellwetherError('forbidden', 'the permissions of Node.js keep this program from the daemon: start node ' +
    `with ${flag}${file ? `=${file}` : ''}`);
}

// Returns the address of the one node that fits, as options of http.request().
async function find(runDir) {
  const given = runDir || process.env.BELLWETHER_RUN_DIR;
  if (!IS_LINUX) return findFake(given);
  requirePermission('net', '--allow-net');
  const bases = given ? [given] : defaultBases();
  const denied = [];
  let nodes = nodesBelow(bases, denied);
  if (!given && !nodes.length && !denied.length) nodes = nodesBelow(trialBases(), denied);
  if (!given && nodes.length > 1) nodes = await answering(nodes); // A killed daemon leaves its folder behind.
  if (nodes.length === 1) return { socketPath: socketOf(nodes[0]) };
  if (nodes.length) {
    throw new BellwetherError('bad_request', `several nodes are on this host: ${nodes.join(', ')}; choose one ${HOW}`);
  }
  if (bases.every((base) => denied.includes(base))) requirePermission('fs.read', '--allow-fs-read', bases.at(-1));
  throw new Error(denied.length
    ? `this user may not open ${denied[0]}: run the program as the user of the daemon or as a member of its group`
    : `no daemon has run at or below ${bases.join(' or ')}: start bellwetherd, or name its run directory ${HOW}`);
}

module.exports = { find };
