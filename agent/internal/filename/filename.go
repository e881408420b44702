// Package filename compares file names as the host does.
package filename

import (
	"runtime"
	"strings"
)

// Fold returns a form that is equal for equal names. Windows compares them in upper case.
func Fold(name string) string {
	if runtime.GOOS == "windows" {
		return strings.ToUpper(name)
	}
	return name
}
