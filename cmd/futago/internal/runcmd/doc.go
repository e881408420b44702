// Package runcmd has the commands for agents, for runs on nodes and their output, and for WinRM.
package runcmd
