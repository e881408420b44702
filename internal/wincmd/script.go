// Package wincmd has the rules of cmd.exe and PowerShell that the Windows agent and WinRM
// share: variables in commands, scripts, line limits and output. It does no I/O.
package wincmd

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// maxLine is cmd.exe's limit of 8,191 characters, less its own path and options.
const maxLine = 8150

// CheckLine refuses a line that cmd.exe would cut off or reject.
func CheckLine(line string, env map[string]string) error {
	if strings.ContainsAny(strings.TrimSpace(line), "\r\n") {
		return errors.New("cmd.exe runs only the first line of a command; use a script")
	}
	length := func(s string) int { return len(utf16.Encode([]rune(s))) }
	n := length(line)
	for name, value := range env {
		n += strings.Count(line, "%"+name+"%") * max(0, length(value)-len(name)-2)
	}
	if n > maxLine {
		return fmt.Errorf("the command has %d characters, and cmd.exe accepts %d; use a script", n, maxLine)
	}
	return nil
}

// Script returns the file suffix and the content that a script's interpreter needs.
func Script(interpreter, script string, codePage int) (suffix, content string) {
	text := strings.TrimPrefix(script, "\ufeff")
	switch {
	case interpreter == "":
		suffix, text = ".cmd", strings.NewReplacer("\r\n", "\r\n", "\n", "\r\n").Replace(text)
		// A script that calls chcp chooses its own code page.
		if e := Encoding(codePage); e != nil && !strings.Contains(strings.ToLower(text), "chcp") {
			if native, err := e.NewEncoder().String(text); err == nil {
				text = native
			}
		}
	case powerShell.MatchString(interpreter + " "):
		suffix, text = ".ps1", "\ufeff"+text // without the mark, Windows PowerShell assumes the ANSI code page
	}
	if suffix == "" || !utf8.ValidString(script) {
		return suffix, script
	}
	return suffix, text
}

// Interpreter completes a PowerShell command that is to be followed by a script's path.
// Without -File, PowerShell splits the path at spaces and loses the exit code.
func Interpreter(command string) string {
	m := powerShell.FindStringSubmatch(command + " ")
	if m == nil || !onlyOptions.MatchString(m[2]) || fileOption.MatchString(m[2]) || commandOption.MatchString(m[2]) {
		return command
	}
	return command + " -File"
}
