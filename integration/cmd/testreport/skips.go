package main

import (
	"cmp"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// logged matches a message of t.Log or t.Skip: its first line, and the indent of a second.
var logged = regexp.MustCompile(`(?m)^ {4}\S+\.go:\d+: (.*)$(\n {8})?`)

// skipReason finds the message of t.Skip in a test's output. It prefers the last message
// of one line, because a script logs its transcript and environment after it has skipped.
func skipReason(output string) string {
	var single, last string
	for _, m := range logged.FindAllStringSubmatch(output, -1) {
		last = m[1]
		if m[2] == "" && last != "" {
			single = last
		}
	}
	return cmp.Or(single, last, "no reason given")
}

// needs maps a word in a skip's reason to what proves that the test could have run.
var needs = []struct {
	word  string
	there func() bool
}{
	{"root", func() bool { return os.Geteuid() == 0 }},
	{"snmptrap", inPath("snmptrap")},
	{"rsyslog", inPath("rsyslogd")},
	{"rsyslogd", inPath("rsyslogd")},
	{"logger", inPath("logger")},
	{"curl", inPath("curl")},
	{"nft", inPath("nft")},
	{"smbd", inPath("smbd")},
	{"mkfs.btrfs", inPath("mkfs.btrfs")},
	{"keepalived", inPath("keepalived")},
}

func inPath(program string) func() bool {
	return func() bool { _, err := exec.LookPath(program); return err == nil }
}

// couldRun names what a skipped test missed although it is there; "" for nothing.
// Only whole words count, so that a path such as /root/bin names no need.
func couldRun(reason string) string {
	words := strings.FieldsFunc(reason, func(r rune) bool { return strings.ContainsRune(` ,;:"'()`, r) })
	found := ""
	for _, n := range needs {
		if !slices.Contains(words, n.word) {
			continue
		}
		if !n.there() {
			return "" // one missing need explains the skip
		}
		found = n.word
	}
	return found
}
