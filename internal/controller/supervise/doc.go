// Package supervise keeps one process running for a controller: it starts it so
// that it cannot outlive the controller, sees its end at once, knows when a killed
// one is certainly gone, and judges when one hangs and when to start it again.
package supervise
