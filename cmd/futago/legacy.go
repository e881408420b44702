package main

import (
	"strings"

	"github.com/futago/futago"
)

// voteProblem returns why the third vote does not answer, without the prefix that earlier releases send.
func voteProblem(v futago.ThirdVoteStatus) string {
	return strings.TrimPrefix(v.Problem, "register unavailable: ")
}
