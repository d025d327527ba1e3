targetPort: 10443
