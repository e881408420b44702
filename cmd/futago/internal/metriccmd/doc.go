// Package metriccmd has the commands for queries, series, reports and displays.
package metriccmd
