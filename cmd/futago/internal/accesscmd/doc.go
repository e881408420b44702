// Package accesscmd has the commands for users, tokens, roles, sign-in, certificates, keys and the audit trail.
package accesscmd
