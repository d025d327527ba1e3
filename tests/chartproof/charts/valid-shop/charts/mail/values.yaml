sender: nobody@example.com
