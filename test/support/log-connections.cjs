// Load this file with `--require`, and the program prints a line for each TCP connection that it tries to open.
const { writeSync } = require('node:fs');
const { Socket } = require('node:net');

const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  const [options] = args.flat();
  writeSync(2, `connecting to ${options.host}:${options.port}\n`);
  return connect.apply(this, args);
};
