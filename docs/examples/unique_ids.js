#!/usr/bin/env node
// A node for the workload unique-ids: no identifier comes twice, and no node has to ask another.
//
//     ./schism test --system maelstrom --binary docs/examples/unique_ids.js --workload unique-ids
//
// With `--arg careless` it leaves its own name out of the identifiers.
const careless = process.argv.includes("careless");
let me = null;
let count = 0;

function reply(request, body) {
  const answer = { ...body, in_reply_to: request.body.msg_id };
  console.log(JSON.stringify({ src: me, dest: request.src, body: answer }));
}

require("readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => {
    const request = JSON.parse(line);
    if (request.body.type === "init") {
      me = request.body.node_id;
      reply(request, { type: "init_ok" });
    } else if (request.body.type === "generate") {
      count += 1;
      // Without the time, a node that was killed and started again would count from one once more.
      reply(request, { type: "generate_ok", id: careless ? count : `${me}-${Date.now()}-${count}` });
    }
  });
