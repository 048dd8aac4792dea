// Answers every request, and logs its time in milliseconds and its path.
require('node:http').createServer((request, response) => {
  console.log(Date.now(), request.url);
  response.end('ok');
}).listen(8080, process.env.NODE_ADDRESS);
