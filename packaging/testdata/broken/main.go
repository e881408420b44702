// Command broken is an agent that passes the test of --version, and cannot run.
package main

import "os"

func main() {
	if os.Args[1] != "--version" {
		os.Exit(1)
	}
}
