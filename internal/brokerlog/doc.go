// Package brokerlog turns trace events into the lines that a Kafka 4 broker would log for them.
package brokerlog
