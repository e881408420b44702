// Package alertcmd has the commands for alerts, silences, routes, channels and event rules.
package alertcmd
