// Package setupcmd has the commands that set up a host, and those that run its services.
package setupcmd
