// Jest does not compile reporters.
module.exports = require("tsx/cjs/api").require("./reporter.ts", __filename).ResultReporter;
