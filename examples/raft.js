#!/usr/bin/env node
// A second Raft for the lin-kv workload, which makes other choices than raft.py wherever the paper leaves one:
// its own names for messages and fields, log indexes from 0, no entry at the start of a term, and responses that
// name their request. raft.mapping tells Schism the names.
//
//     ./schism maelstrom raft --bin examples/raft.js --mapping examples/raft.mapping
//
// With the argument old-terms, the leader commits entries of earlier terms by counting replicas (figure 8). With
// any-heartbeat, a follower accepts an append without entries even if its log does not match.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const readline = require('node:readline');

const HEARTBEAT_MILLIS = 100;
const ELECTION_MILLIS = 500;
const file = process.env.SCHISM_DATA && path.join(process.env.SCHISM_DATA, 'state.json');

const disk =
  file && fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, 'utf8')) : { era: 0, backed: null, log: [] };
const values = new Map();
/** The callbacks of this era's requests, by msg_id. */
const callbacks = new Map();
let me, peers, timer, followers;
let role = 'follower';
let decided = -1;
let lastId = 0;

function save() {
  if (file) {
    fs.writeFileSync(file + '.new', JSON.stringify(disk));
    fs.renameSync(file + '.new', file);
  }
}

function send(dest, body) {
  console.log(JSON.stringify({ src: me, dest, body }));
}

function reply(request, body) {
  send(request.src, { ...body, in_reply_to: request.body.msg_id });
}

function call(peer, body, callback) {
  callbacks.set(++lastId, callback);
  send(peer, { ...body, era: disk.era, msg_id: lastId });
}

const eraAt = index => disk.log[index]?.era ?? 0;
const isMajority = others => 2 * (others + 1) > peers.length + 1;

function schedule() {
  clearTimeout(timer);
  timer =
    role === 'leader'
      ? setTimeout(replicate, HEARTBEAT_MILLIS)
      : setTimeout(run, ELECTION_MILLIS * (1 + Math.random()));
}

function enter(era, backed) {
  Object.assign(disk, { era, backed });
  callbacks.clear();
  save();
}

function run() {
  role = 'candidate';
  enter(disk.era + 1, me);
  schedule();
  const tip = disk.log.length - 1;
  const backers = new Set();
  for (const peer of peers) {
    call(peer, { type: 'canvass', tip, tipEra: eraAt(tip) }, ({ yes }) => {
      if (yes && role === 'candidate' && isMajority(backers.add(peer).size)) {
        role = 'leader';
        followers = new Map(peers.map(name => [name, { next: disk.log.length, has: -1 }]));
        replicate();
      }
    });
  }
}

function replicate() {
  schedule();
  for (const [peer, follower] of followers) {
    const anchor = follower.next - 1;
    const items = disk.log.slice(follower.next);
    call(peer, { type: 'sync', anchor, anchorEra: eraAt(anchor), items, decided }, ({ yes }) => {
      follower.has = Math.max(follower.has, yes ? anchor + items.length : -1);
      follower.next = Math.max(follower.has + 1, yes ? 0 : anchor);
      const copies = [...followers.values()].filter(other => other.has >= follower.has).length;
      if (isMajority(copies) && (eraAt(follower.has) === disk.era || process.argv.includes('old-terms'))) {
        decide(follower.has);
      }
    });
  }
}

function decide(index) {
  while (decided < index) {
    const { request } = disk.log[++decided];
    const response = execute(request.body);
    if (role === 'leader') {
      reply(request, response);
    }
  }
}

function execute({ type, key, value, from, to }) {
  if (type !== 'write' && !values.has(key)) {
    return { type: 'error', code: 20, text: 'no such key' };
  } else if (type === 'read') {
    return { type: 'read_ok', value: values.get(key) };
  } else if (type === 'cas' && values.get(key) !== from) {
    return { type: 'error', code: 22, text: 'the value differs' };
  }
  values.set(key, type === 'cas' ? to : value);
  return { type: type + '_ok' };
}

function canvass(candidate, { tip, tipEra }) {
  const last = disk.log.length - 1;
  const upToDate = tipEra > eraAt(last) || (tipEra === eraAt(last) && tip >= last);
  if (!upToDate || (disk.backed ?? candidate) !== candidate) {
    return false;
  }
  enter(disk.era, candidate);
  schedule();
  return true;
}

function sync({ anchor, anchorEra, items, decided: leaderDecided }) {
  role = 'follower';
  schedule();
  if (items.length === 0 && process.argv.includes('any-heartbeat')) {
    return true;
  }
  if (anchor >= disk.log.length || eraAt(anchor) !== anchorEra) {
    return false;
  }
  const firstNew = items.findIndex((item, offset) => eraAt(anchor + 1 + offset) !== item.era);
  if (firstNew >= 0) {
    disk.log = [...disk.log.slice(0, anchor + 1 + firstNew), ...items.slice(firstNew)];
    save();
  }
  decide(Math.min(leaderDecided, anchor + items.length));
  return true;
}

function receive(message) {
  const { body } = message;
  if (body.era > disk.era) {
    const led = role === 'leader';
    role = 'follower';
    enter(body.era, null);
    if (led) {
      schedule();
    }
  }
  if (body.type === 'init') {
    me = body.node_id;
    peers = body.node_ids.filter(name => name !== me);
    reply(message, { type: 'init_ok' });
    schedule();
  } else if (body.type === 'canvass' || body.type === 'sync') {
    const yes = body.era === disk.era && (body.type === 'sync' ? sync(body) : canvass(message.src, body));
    reply(message, { type: 'verdict', era: disk.era, yes });
  } else if (body.type === 'verdict') {
    const callback = body.era === disk.era && callbacks.get(body.in_reply_to);
    callbacks.delete(body.in_reply_to);
    if (callback) {
      callback(body);
    }
  } else if (role === 'leader') {
    disk.log.push({ era: disk.era, request: { src: message.src, body } });
    save();
    replicate();
  } else {
    reply(message, { type: 'error', code: 11, text: 'not the leader' });
  }
}

readline
  .createInterface({ input: process.stdin })
  .on('line', line => receive(JSON.parse(line)))
  .on('close', () => process.exit());
