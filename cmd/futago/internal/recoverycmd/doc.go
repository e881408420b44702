// Package recoverycmd has the commands for backups, retention and the repair of a host.
package recoverycmd
