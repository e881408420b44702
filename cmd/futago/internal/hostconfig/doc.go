// Package hostconfig reads and writes this host's own settings, for the commands that set it up, run it or repair it:
// its configuration file, its network and firewall, and its third vote.
package hostconfig
