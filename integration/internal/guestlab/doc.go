// Package guestlab tests guest probes against Debian's kernel under QEMU. The test binary is
// also the guests' first process and their web server.
package guestlab
