// Package monitorcmd has the commands for monitors, templates, devices and discovery.
package monitorcmd
