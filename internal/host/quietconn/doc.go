// Package quietconn reads and writes TCP connections without waking the runtime's monitor thread.
//
// That thread sleeps while a process is idle. An ordinary system call wakes it, and it then polls
// every 20 µs. For a heartbeat, that costs more than the exchange. A socket of the network poller
// never blocks, so its calls need no monitor.
package quietconn
