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

// PowerShell is the interpreter of a .ps1 file for which none is named.
const PowerShell = "powershell -NoProfile -NonInteractive -ExecutionPolicy Bypass"

// program returns the first word of a line.
func program(line string) string {
	line, end := strings.TrimLeft(line, " \t@"), " "
	if rest, quoted := strings.CutPrefix(line, `"`); quoted {
		line, end = rest, `"`
	}
	word, _, _ := strings.Cut(line, end)
	return word
}

// WithPowerShell has PowerShell run a line that starts with a .ps1 file, which cmd.exe would open in an editor.
func WithPowerShell(line string, env map[string]string) string {
	name := program(line)
	for variable, value := range env {
		name = strings.ReplaceAll(name, "%"+variable+"%", value)
	}
	if strings.HasSuffix(strings.ToLower(strings.TrimSuffix(name, `"`)), ".ps1") {
		return PowerShell + " -File " + strings.TrimLeft(line, " \t@")
	}
	return line
}

// CheckLine refuses a line that cmd.exe would cut off, reject or misread.
func CheckLine(line string, env map[string]string) error {
	if strings.Contains(line, "${FUTAGO_VAR_") {
		return errors.New("the command's variables were quoted for sh, because the node's platform was not windows; run futago node set NODE --platform windows, and repeat it")
	}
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
	m := powerShell().FindStringSubmatch(command + " ")
	if m == nil || !onlyOptions.MatchString(m[2]) || fileOption.MatchString(m[2]) || commandOption.MatchString(m[2]) {
		return command
	}
	return command + " -File"
}
