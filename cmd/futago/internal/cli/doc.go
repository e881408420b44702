// Package cli is what the commands of futago share: their environment, the connection to a manager,
// tables, prompts, files, and the commands of a declared kind.
package cli
