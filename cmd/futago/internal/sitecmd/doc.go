// Package sitecmd has the commands that span features: export, apply, import, explain, references and timeline.
package sitecmd
