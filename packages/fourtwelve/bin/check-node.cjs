// Ends the process with one line on a Node.js that lacks what we use. It must run on any version, so its syntax is old.
;(function () {
  var version = process.versions.node.split('.').map(Number)
  if (version[0] > 22 || (version[0] === 22 && version[1] >= 2) || (version[0] === 20 && version[1] >= 19)) return
  console.error('fourtwelve: Node.js ' + process.versions.node + ' is too old: use 20.19+, 22.2+, 24 or 26')
  process.exit(4)
})()
