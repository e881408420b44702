// Package nodecmd has the commands for nodes and scopes.
package nodecmd
