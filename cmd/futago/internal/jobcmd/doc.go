// Package jobcmd has the commands for jobs, their sessions and unfinished work.
package jobcmd
