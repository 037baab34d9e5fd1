// Package lintreport renders lint findings and the lists of lint rules, clients and presets.
package lintreport
