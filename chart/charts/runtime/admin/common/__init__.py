"""What every command needs: settings, errors, findings and the management API."""
