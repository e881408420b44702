// Package triggercmd has the commands for triggers, planned runs, calendars and time zones.
package triggercmd
