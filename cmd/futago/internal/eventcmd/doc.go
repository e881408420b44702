// Package eventcmd has the commands for events and the settings of their intake.
package eventcmd
