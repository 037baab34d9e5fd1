package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"simulate/reports"
	"simulate/sim/scenario"
	"simulate/starter"
)

func newClients(t *terminal) *cobra.Command {
	return &cobra.Command{
		Use:   "clients [NAME]",
		Short: "List client libraries, or describe one",
		Long: `List the values of a fleet's "client" key. With NAME, show that library's
settings and defaults, how it differs from the Java consumer, and what is not
modelled.`,
		Example: `  simulate clients
  simulate clients librdkafka`,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return exactly(1, "client")(c, args)
		},
		ValidArgs: starter.Clients(),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return reports.Clients(t.stdout, scenario.Clients())
			}
			client, ok := scenario.FindClient(args[0])
			if !ok {
				return fmt.Errorf("unknown client %q; use one of %s", args[0], strings.Join(starter.Clients(), ", "))
			}
			return reports.Client(t.stdout, client)
		},
	}
}
